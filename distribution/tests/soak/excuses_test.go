package main

import "testing"

func TestAnErrorIsTroubleUnlessADisturbanceExplainsIt(t *testing.T) {
	for line, wanted := range map[string]bool{
		`[INF] Server is ready`: false,
		`[ERR] Error trying to connect to route (attempt 1): the connection was closed`:      false,
		`[ERR] mid:7 - "device1" - a publish was not stored: no stream takes the message`:    false,
		`[ERR] mid:7 - "device1" - a publish was not stored: insufficient resources`:         true,
		`[ERR] Error trying to connect to route (attempt 1): java.lang.NullPointerException`: true,
		`[ERR] mid:7 - "device1" - a publish was not stored: stream not found`:               true,
		`[ERR] mid:7 - "sensor" - a publish was not stored: stream not found`:                false,
		`[ERR] rid:3 - Route error: parser error`:                                            true,
		`[ERR] Something new`: true,

		`[ERR] mid:7 - "device1" - unable to keep the MQTT session in JetStream: there is no leader (10008)`: false,
		`[ERR] Something new: there is no leader (10008)`:                                                    true,
	} {
		if isTrouble(line) != wanted {
			t.Errorf("%s: wanted %v", line, wanted)
		}
	}
}
