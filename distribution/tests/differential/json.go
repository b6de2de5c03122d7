package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/nats-io/nats.go"
)

// An object is a JSON request or answer. A missing field reads as its zero value.
type object map[string]any

func (o object) at(key string) object { m, _ := o[key].(map[string]any); return m }
func (o object) num(key string) int   { f, _ := o[key].(float64); return int(f) }
func (o object) text(key string) string {
	s, _ := o[key].(string)
	return s
}

// show gives the error of an answer, or else some of its fields.
func (o object) show(keys ...string) string {
	if e := o.at("error"); e != nil {
		const wrongLastSequence = 10071 // its description has the sequence
		if code := e.num("err_code"); code != 0 && code != wrongLastSequence {
			return fmt.Sprint("error ", code)
		}
		return "error " + e.text("description")
	}
	var parts []string
	for _, key := range keys {
		if _, isNumber := o[key].(float64); isNumber || o[key] == nil {
			parts = append(parts, fmt.Sprint(key, "=", o.num(key)))
		} else {
			parts = append(parts, fmt.Sprint(key, "=", o[key]))
		}
	}
	return strings.Join(parts, " ")
}

func encode(body any) []byte { return checked(json.Marshal(body)) }

// decode turns a failed or unanswered request into an error answer.
func decode(m *nats.Msg, err error) (answer object) {
	if m == nil && err == nil {
		err = errors.New(noAnswer)
	}
	if err == nil && len(m.Data) == 0 {
		return object{}
	}
	if err == nil {
		err = json.Unmarshal(m.Data, &answer)
	}
	if err != nil {
		return object{"error": map[string]any{"description": err.Error()}}
	}
	return answer
}
