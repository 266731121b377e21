package logtime

import (
	"bufio"
	"fmt"
	"io"
	"sort"
	"strconv"
	"strings"
)

// Shifts describe a copy of a log in which lines have other lengths. For each such line, they have
// the offset of its end in the log and in the copy.
type Shifts [][2]int64

// Shift copies File for such copies of the logs.
func Shift(out io.Writer, in io.Reader, of func(node string) Shifts) error {
	lines, buffered := bufio.NewScanner(in), bufio.NewWriter(out)
	for lines.Scan() {
		words := strings.Fields(lines.Text())
		if len(words) != 3 {
			continue // the last line may be torn
		}
		size, _ := strconv.ParseInt(words[1], 10, 64)
		shifts := of(words[2])
		if i := sort.Search(len(shifts), func(i int) bool { return shifts[i][0] > size }); i > 0 {
			size += shifts[i-1][1] - shifts[i-1][0]
		}
		fmt.Fprintln(buffered, words[0], size, words[2])
	}
	if err := lines.Err(); err != nil {
		return err
	}
	return buffered.Flush()
}
