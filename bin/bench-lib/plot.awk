# Draws three columns of the table under "## The mesh" as panels of bars, for bin/plot.
# A row is "| PROGRAM, PEERS | MEDIAN, WORST | ...", in ms; the worst time may be missing.
# The picture has its own background, so it is readable whatever the theme of the page around it.

BEGIN {
    FS = " *[|] *"
    panels = split("new name,killed peer,unplugged host", titles, ",")
    LEFT = 90; TOP = 92; PANEL = 250; NUMBER = 58; LONGEST = 170; BAR = 14; ROW = 18; GAP = 12
}

/^#/ { inside = ($0 == "## The mesh") }

inside && /^[|] [|]/ { for (i = 3; i < NF; i++) column[$i] = i }

inside && /^[|] (epmesh|Serf), / {
    split($2, label, ", ")
    program[++rows] = label[1]
    peers[rows] = label[2]
    for (p = 1; p <= panels; p++) {
        if (!(titles[p] in column) || $(column[titles[p]]) !~ /^[0-9]/) {
            problem = "no figure for \"" titles[p] "\" in the row \"" $2 "\""
            exit
        }
        count = split($(column[titles[p]]), figures, ", ")
        median[p, rows] = number(figures[1])
        worst[p, rows] = number(figures[count])
        if (worst[p, rows] > most[p]) most[p] = worst[p, rows]
    }
}

function number(text) {
    gsub(/,/, "", text)
    return text + 0
}

function duration(ms) {
    return ms < 1000 ? ms " ms" : sprintf("%.1f s", ms / 1000)
}

function text(x, y, class, words) {
    printf "<text x=\"%d\" y=\"%d\" class=\"%s\">%s</text>\n", x, y, class, words
}

function box(x, y, width, height, class) {
    printf "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" class=\"%s\"/>\n",
        x, y, width, height, class
}

# Each pair of rows is one size of mesh.
function top(row) {
    return TOP + (row - 1) * ROW + int((row - 1) / 2) * GAP
}

function panel(p,    x, row, bar, line) {
    x = LEFT + (p - 1) * PANEL + NUMBER
    text(x, TOP - 12, "bold", titles[p])
    for (row = 1; row <= rows; row++) {
        bar = int(LONGEST * median[p, row] / most[p] + 0.5)
        line = int(LONGEST * worst[p, row] / most[p] + 0.5)
        box(x, top(row) + BAR / 2 - 1, line, 2, program[row])
        box(x, top(row), bar, BAR, program[row])
        text(x - 6, top(row) + BAR - 2, "number", duration(median[p, row]))
    }
}

END {
    if (!rows) problem = "no table under \"## The mesh\""
    if (problem) {
        print "plot: " FILENAME ": " problem > "/dev/stderr"
        exit 1
    }
    width = LEFT + panels * PANEL
    height = top(rows) + BAR + 18
    printf "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\"", width, height
    printf " viewBox=\"0 0 %d %d\">\n", width, height
    print "<!-- Made by bin/plot from benchmarks/README.md. -->"
    print "<style>"
    print "text { font: 13px sans-serif; fill: #1f2328 } .bold { font-weight: bold }"
    print ".number { text-anchor: end }"
    print ".page { fill: #fff } .epmesh { fill: #0b62c4 } .Serf { fill: #d9932f }"
    print "@media (prefers-color-scheme: dark) {"
    print "  text { fill: #e6edf3 } .page { fill: #0d1117 } .epmesh { fill: #4c9df5 }"
    print "}"
    print "</style>"
    box(0, 0, width, height, "page")
    text(12, 24, "bold", "Time until the last host knows (shorter is better)")
    text(12, 44, "plain", "Bar and number: median. Line: worst. Each panel has its own scale.")
    box(width - 170, 12, BAR, BAR, "epmesh")
    text(width - 150, 24, "plain", "epmesh")
    box(width - 80, 12, BAR, BAR, "Serf")
    text(width - 60, 24, "plain", "Serf")
    for (row = 1; row <= rows; row += 2) text(12, top(row) + ROW + 3, "plain", peers[row] " peers")
    for (p = 1; p <= panels; p++) panel(p)
    print "</svg>"
}
