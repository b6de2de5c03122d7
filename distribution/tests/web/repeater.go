package web

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
)

// A Repeater is a key or an object with one writer, which sends each write with an Idempotency-Key, and several times.
type Repeater struct {
	Path string
	Size int

	successes int
	version   int  // the last that was acknowledged
	isTried   bool // the next version
}

func isDeletion(version int) bool { return version%4 == 0 }

func (r *Repeater) content(version int) []byte {
	return (&Register{Path: r.Path, Size: r.Size}).content(version)
}

// Advance makes one request. In turn, it writes the next version, repeats that write or an earlier one, and expects to read the newest.
func (r *Repeater) Advance(c *Client) (err error) {
	switch r.successes % 3 {
	case 0:
		err = r.write(c, r.version+1)
		if r.isTried = err != nil; err == nil {
			r.version++
		}
	case 1:
		err = r.write(c, max(1, r.version-rand.IntN(3)))
	default:
		err = r.read(c)
	}
	if err == nil {
		r.successes++
	}
	return err
}

func (r *Repeater) write(c *Client, version int) error {
	header := http.Header{"Idempotency-Key": {fmt.Sprint(version)}} // other names have the same keys
	if isDeletion(version) {
		_, _, err := c.Do("DELETE", r.Path, header, nil)
		if StatusOf(err) == http.StatusNotFound {
			return fmt.Errorf("%w: deletion %d after version %d: %w", ErrWrong, version, r.version, err)
		}
		return err
	}
	answer, _, err := c.Do("PUT", r.Path, header, r.content(version))
	if err == nil && !r.isTried && bytes.Contains(answer, []byte(`"duplicate":true`)) != (version <= r.version) {
		return fmt.Errorf("%w: version %d of %s gets %s after version %d", ErrWrong, version, r.Path, answer, r.version)
	}
	return err
}

func (r *Repeater) read(c *Client) error {
	header, want := http.Header{}, r.content(r.version)
	if strings.HasPrefix(r.Path, "objects/") {
		first := rand.IntN(len(want))
		last := first + rand.IntN(len(want)-first)
		header.Set("Range", fmt.Sprint("bytes=", first, "-", last))
		want = want[first : last+1]
	}
	got, _, err := c.Do("GET", r.Path, header, nil)
	if isDeletion(r.version) && StatusOf(err) == http.StatusNotFound {
		return nil
	} else if StatusOf(err) == http.StatusNotFound {
		return fmt.Errorf("%w: version %d is lost: %w", ErrWrong, r.version, err)
	} else if err == nil && !bytes.Equal(got, want) {
		return fmt.Errorf("%w: version %d of %s %s is read as %d bytes %.60q", ErrWrong, r.version, r.Path, header["Range"], len(got), got)
	}
	return err
}
