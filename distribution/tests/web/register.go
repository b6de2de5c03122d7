package web

import (
	"bytes"
	"fmt"
	"net/http"
)

// A Register is a key or an object with one writer. Its writes are conditional, so that a late one cannot undo a newer one.
type Register struct {
	Path string
	Size int
	// Version is the last one that was acknowledged or read, and 0 before the first.
	Version int

	isInDoubt bool // about the next version
}

func (r *Register) content(version int) []byte {
	word := fmt.Append(nil, r.Path, " ", version, "\xff")
	return bytes.Repeat(word, 1+r.Size/len(word))
}

// Advance expects to read the last version, and writes the next.
func (r *Register) Advance(c *Client) error {
	content, etag, err := c.Do("GET", r.Path, nil, nil)
	condition := http.Header{"If-Match": {etag}}
	switch {
	case StatusOf(err) == http.StatusNotFound && r.Version == 0:
		condition = http.Header{"If-None-Match": {"*"}}
	case StatusOf(err) == http.StatusNotFound:
		return fmt.Errorf("%w: version %d is lost: %w", ErrWrong, r.Version, err)
	case err != nil:
		return err
	case r.isInDoubt && bytes.Equal(content, r.content(r.Version+1)):
		r.Version, r.isInDoubt = r.Version+1, false
	case !bytes.Equal(content, r.content(r.Version)):
		return fmt.Errorf("%w: version %d of %s is read as %d bytes %.60q", ErrWrong, r.Version, r.Path, len(content), content)
	}
	_, _, err = c.Do("PUT", r.Path, condition, r.content(r.Version+1))
	if StatusOf(err) == http.StatusPreconditionFailed && !r.isInDoubt {
		return fmt.Errorf("%w: nobody else writes: %w", ErrWrong, err)
	}
	if r.isInDoubt = err != nil; err == nil {
		r.Version++
	}
	return err
}

// Delete expects that the register cannot be read afterwards. Whatever the result, it is of no more use.
func (r *Register) Delete(c *Client) error {
	if _, _, err := c.Do("DELETE", r.Path, nil, nil); err != nil {
		return err
	}
	_, _, err := c.Do("GET", r.Path, nil, nil)
	if err == nil {
		return fmt.Errorf("%w: %s can be read after its deletion", ErrWrong, r.Path)
	} else if StatusOf(err) == http.StatusNotFound {
		return nil
	}
	return err
}
