module example.org/forms

go 1.27
