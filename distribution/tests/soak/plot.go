package main

import (
	"bytes"
	"fmt"
	"math"
)

const plotWidth, plotHeight = 380.0, 150.0

// The colors of the sources, from Okabe and Ito's palette for color-blind readers.
var colors = []string{"#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#000000", "#56b4e9"}

// plot draws all figures in one SVG image.
func plot(samples []sample, minutes float64) []byte {
	svg := bytes.NewBufferString(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 920 1550" font-family="sans-serif" font-size="12">
<rect width="920" height="1550" fill="white"/>
<text x="895" y="22" text-anchor="end">Minutes; shaded quarters are compared</text>
`)
	for i, source := range sources {
		fmt.Fprintf(svg, `<path d="M%d 18h16" stroke="%s" stroke-width="3"/><text x="%d" y="22">%s</text>`+"\n", 55+85*i, colors[i], 75+85*i, source)
	}
	for i, f := range figures {
		fmt.Fprintf(svg, `<g transform="translate(%d %d)"><text y="-10" font-weight="bold">%s</text>`+"\n", 55+460*(i%2), 70+215*(i/2), f.title)
		plotFigure(svg, samples, f, minutes)
		svg.WriteString("</g>\n")
	}
	svg.WriteString("</svg>\n")
	return svg.Bytes()
}

func plotFigure(svg *bytes.Buffer, samples []sample, f figure, minutes float64) {
	top := 4.0
	for _, s := range samples {
		if s.figure == f {
			top = max(top, s.value)
		}
	}
	step := 4 * math.Pow(10, math.Floor(math.Log10(top/4)))
	top = step * math.Ceil(top/step)
	for _, x := range []float64{plotWidth / 4, plotWidth * 3 / 4} {
		fmt.Fprintf(svg, `<rect x="%g" width="%g" height="%g" fill="#f2f2f2"/>`, x, plotWidth/4, plotHeight)
	}
	for part := 0.0; part <= 1; part += 0.25 {
		y := plotHeight * (1 - part)
		fmt.Fprintf(svg, `<path d="M0 %gh%g" stroke="#ccc"/><text x="-6" y="%g" text-anchor="end">%g</text>`, y, plotWidth, y+4, top*part)
		fmt.Fprintf(svg, `<text x="%g" y="%g" text-anchor="middle">%.1f</text>`+"\n", plotWidth*part, plotHeight+16, minutes*part)
	}
	for i, source := range sources {
		if points := seriesOf(samples, f, source); len(points) > 0 {
			fmt.Fprintf(svg, `<polyline fill="none" stroke="%s" points="`, colors[i])
			for _, s := range points {
				fmt.Fprintf(svg, "%.1f,%.1f ", plotWidth*s.minutes/minutes, plotHeight*(1-s.value/top))
			}
			svg.WriteString("\"/>\n")
		}
	}
}
