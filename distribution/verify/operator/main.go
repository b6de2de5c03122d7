// Tries operator mode on two servers, with tokens made by the official Go libraries.
//
//	go run . compare REFERENCE_EXE EXE   prints each case; ends with 1 if an outcome differs
//	go run . cost REFERENCE_EXE EXE      processor time of logins; latency while 10,000 accounts are pushed
package main

import (
	"fmt"
	"os"
)

func main() {
	switch {
	case len(os.Args) == 4 && os.Args[1] == "compare":
		if compare(os.Args[2], os.Args[3]) > 0 {
			os.Exit(1)
		}
	case len(os.Args) == 4 && os.Args[1] == "cost":
		cost(os.Args[2], os.Args[3])
	default:
		fmt.Fprintln(os.Stderr, "usage: go run . compare|cost REFERENCE_EXE EXE")
		os.Exit(2)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
