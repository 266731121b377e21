package importers

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// unpack returns the text of a file, decompressed if necessary, and without a byte order mark. A
// compressed file may have limit bytes of text at most, because a small one can contain terabytes.
func unpack(in io.Reader, limit int64) (*bufio.Reader, error) {
	file := sectionOf(in)
	text := bufio.NewReaderSize(in, headSize)
	if begins(text, "\x1f\x8b") {
		plain, err := gunzip(text, file, limit)
		if err != nil {
			return nil, fmt.Errorf("unpack: %w", err)
		}
		text = bufio.NewReaderSize(plain, headSize)
	}
	switch {
	case begins(text, "\xff\xfe"), begins(text, "\xfe\xff"):
		return nil, errors.New("the file is UTF-16: convert it to UTF-8")
	case begins(text, "\ufeff"):
		_, err := text.Discard(len("\ufeff"))
		return text, err
	}
	return text, nil
}

func begins(text *bufio.Reader, with string) bool {
	head, _ := text.Peek(len(with)) // the next read returns the error again
	return string(head) == with
}

// sectionOf returns the rest of a file for reads that leave its position as it is. It is nil for a
// pipe, which can be read only once.
func sectionOf(in io.Reader) *io.SectionReader {
	file, ok := in.(interface {
		io.ReaderAt
		io.Seeker
	})
	if !ok {
		return nil
	}
	from, errFrom := file.Seek(0, io.SeekCurrent)
	to, errTo := file.Seek(0, io.SeekEnd)
	_, errBack := file.Seek(from, io.SeekStart)
	if errors.Join(errFrom, errTo, errBack) != nil {
		return nil
	}
	return io.NewSectionReader(file, from, to-from)
}

// gunzip first unpacks without keeping the text, to learn its size. Then it begins again: in file,
// or if that is nil, in a copy of the compressed bytes.
func gunzip(in io.Reader, file *io.SectionReader, limit int64) (io.Reader, error) {
	var again io.Reader = file
	if file == nil {
		kept := new(bytes.Buffer)
		in, again = io.TeeReader(io.LimitReader(in, limit), kept), kept
	} else if statedSize(file) > limit {
		return nil, fmt.Errorf("its last bytes say that %w, unless it was cut off", tooLarge(limit))
	}
	plain, err := gzip.NewReader(in)
	if err != nil {
		return nil, err
	}
	if size, err := io.Copy(io.Discard, io.LimitReader(plain, limit+1)); err != nil {
		return nil, err
	} else if size > limit {
		return nil, tooLarge(limit)
	}
	return gzip.NewReader(again)
}

// statedSize returns the size of the text according to the end of a gzip file, or 0. The true size
// may be larger: the number has 32 bits, and is only that of the file's last part.
func statedSize(file *io.SectionReader) int64 {
	const bestRatio = 1032 // of deflate
	var end [4]byte
	_, err := file.ReadAt(end[:], file.Size()-int64(len(end)))
	if size := int64(binary.LittleEndian.Uint32(end[:])); err == nil && size <= bestRatio*file.Size() {
		return size
	}
	return 0
}

func tooLarge(limit int64) error {
	return fmt.Errorf("the text is larger than the limit of %d bytes", limit)
}
