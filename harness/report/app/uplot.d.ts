// CMake puts uPlot in front of the page's scripts, where it defines this name.
declare const uPlot: typeof import("uplot");
