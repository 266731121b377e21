// Command agent runs only the net agent. The tests of package docker put it into holder containers.
package main

import (
	"context"
	"fmt"
	"os"

	"schism/cluster/netagent"
)

func main() {
	if err := netagent.Run(context.Background(), os.Stdin, os.Stdout, os.Stderr); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
