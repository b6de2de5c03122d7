// Tries operator mode on two servers, with tokens made by the official Go libraries.
//
//	go run . compare REFERENCE_EXE EXE   prints each case; ends with 1 if an outcome differs
//	go run . logins REFERENCE_EXE EXE    processor time of logins
//	go run . push EXE                    latency of requests while 10,000 accounts are pushed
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
	case len(os.Args) == 4 && os.Args[1] == "logins":
		loginCost(os.Args[2], os.Args[3])
	case len(os.Args) == 3 && os.Args[1] == "push":
		pushCost(os.Args[2])
	default:
		fmt.Fprintln(os.Stderr, "usage: go run . compare|logins REFERENCE_EXE EXE, or push EXE")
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
