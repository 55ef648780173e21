"""asv also searches the packages below its folder."""
from work import work


def time_in_a_package():
    work()
