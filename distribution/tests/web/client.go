// Package web has the clients of the http plugin that churn, the differential test and the soak test share.
package web

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"time"
)

var (
	// ErrBroken is a violation of the protocol or an endless wait, which nothing excuses.
	ErrBroken = errors.New("broken")
	// ErrWrong is an answer that contradicts an earlier one.
	ErrWrong = errors.New("wrong")
	// ErrNoAnswer is a connection that is refused, or ends before the status.
	ErrNoAnswer = errors.New("no answer")
)

// A Problem is an error that the server has answered.
type Problem struct {
	Status int
	Detail string
}

func (p *Problem) Error() string { return fmt.Sprint("status ", p.Status, ": ", p.Detail) }

// StatusOf is 0 unless the error is a Problem.
func StatusOf(err error) int {
	if problem, isProblem := errors.AsType[*Problem](err); isProblem {
		return problem.Status
	}
	return 0
}

// A Client keeps a connection to any of its servers. One goroutine owns it.
// An http.Client would repeat a request that got no answer, and so hide that.
type Client struct {
	Addresses []string
	// User is also the password.
	User     string
	Patience time.Duration

	socket net.Conn
	reader *bufio.Reader
}

// Close ends the connection. The next request opens another.
func (c *Client) Close() {
	if c.socket != nil {
		c.socket.Close()
		c.socket = nil
	}
}

func (c *Client) begin(method, path string, header http.Header, body []byte) (*http.Response, error) {
	if c.socket == nil {
		socket, err := net.DialTimeout("tcp", c.Addresses[rand.IntN(len(c.Addresses))], c.Patience)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", ErrNoAnswer, err)
		}
		c.socket, c.reader = socket, bufio.NewReader(socket)
	}
	request, err := http.NewRequest(method, fmt.Sprint("http://", c.socket.RemoteAddr(), "/v1/", path), bytes.NewReader(body))
	if err = errors.Join(err, c.socket.SetDeadline(time.Now().Add(c.Patience))); err != nil {
		return nil, err
	}
	if header != nil {
		request.Header = header
	}
	request.SetBasicAuth(c.User, c.User)
	unsent := request.Write(c.socket) // a refusal may come before the end of the body
	answer, err := http.ReadResponse(c.reader, request)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNoAnswer, errors.Join(unsent, err))
	}
	if answer.StatusCode < 300 || answer.StatusCode == http.StatusNotModified {
		return answer, nil
	}
	problem := &Problem{}
	if err := json.NewDecoder(answer.Body).Decode(problem); err != nil || problem.Status != answer.StatusCode {
		return nil, fmt.Errorf("%w: %s has no problem document: %v", ErrBroken, answer.Status, err)
	}
	return nil, problem
}

func describe(method, path string, err error) error {
	if errors.Is(err, os.ErrDeadlineExceeded) || StatusOf(err) == http.StatusInternalServerError {
		err = fmt.Errorf("%w: %w", ErrBroken, err)
	}
	return fmt.Errorf("%s %s: %w", method, path, err)
}

// Do sends a request for a path below /v1.
func (c *Client) Do(method, path string, header http.Header, body []byte) (content []byte, etag string, err error) {
	answer, err := c.Exchange(method, path, header, body)
	return answer.Content, answer.Header.Get("ETag"), err
}

// An Answer is a whole response. That of a Problem has only its status.
type Answer struct {
	Status  int
	Header  http.Header
	Content []byte
}

// Exchange is Do for callers that need the status or the headers.
func (c *Client) Exchange(method, path string, header http.Header, body []byte) (Answer, error) {
	var content []byte
	answer, err := c.begin(method, path, header, body)
	if err == nil {
		if content, err = io.ReadAll(answer.Body); err == nil && c.reader.Buffered() > 0 {
			err = fmt.Errorf("%w: more follows the answer", ErrBroken)
		}
	}
	if err != nil || answer.Close || rand.IntN(20) == 0 {
		c.Close()
	}
	if err != nil {
		return Answer{Status: StatusOf(err)}, describe(method, path, err)
	}
	return Answer{answer.StatusCode, answer.Header, content}, nil
}

// A PubAck is the answer to Store.
type PubAck struct {
	Seq       uint64
	Duplicate bool
}

// Store publishes to the subject that has the name of the stream.
func (c *Client) Store(stream, key string, data []byte) (ack PubAck, err error) {
	content, _, err := c.Do("POST", "streams/"+stream+"/"+stream, http.Header{"Idempotency-Key": {key}}, data)
	if err == nil && (json.Unmarshal(content, &ack) != nil || ack.Seq == 0) {
		err = fmt.Errorf("%w: %q is no PubAck", ErrBroken, content)
	}
	return ack, err
}
