package main

import (
	"bufio"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"slices"
	"time"
)

// The first bytes of MQTT's packets.
const (
	mqttConnect, mqttConnAck                        = 0x10, 0x20
	mqttPublish, mqttDuplicate                      = 0x30, 0x08
	mqttPubAck, mqttPubRec, mqttPubRel, mqttPubComp = 0x40, 0x50, 0x62, 0x70
	mqttSubscribe, mqttSubAck                       = 0x82, 0x90
	mqttDisconnect                                  = 0xe0
)

// A qosPeer is an MQTT client with a stored session, which comes back to any server. The lock of its flow guards it.
// Paho for Go has no MQTT 5, and delivers a repeated QoS 2 message twice.
type qosPeer struct {
	flow        *qosFlow
	scenario    *scenario
	isPublisher bool
	socket      net.Conn
	inFlight    []*qosMessage
	unreleased  map[uint16]bool
	// isAway keeps it from connecting.
	isAway, isConnected bool
	connections         int
}

type qosMessage struct {
	number     int
	isReceived bool // the server has sent its PUBREC
}

func (m *qosMessage) id() []byte { return binary.BigEndian.AppendUint16(nil, uint16(1+m.number%65535)) }

func mqttString(text string) []byte {
	return append(binary.BigEndian.AppendUint16(nil, uint16(len(text))), text...)
}

func (p *qosPeer) id() string {
	return map[bool]string{true: "from-", false: "to-"}[p.isPublisher] + p.flow.topic
}

func (p *qosPeer) run(ctx context.Context) {
	for sleep(ctx, 100*time.Millisecond) {
		mayConnect := true
		if p.flow.locked(func() { mayConnect = !p.isAway && (!p.isPublisher || p.flow.isSubscribed) }); mayConnect {
			s := p.scenario.anyServer()
			p.scenario.attempt(func() { p.scenario.note("  %s leaves %s: %v", p.id(), s.tag, p.converse(ctx, s)) })
		}
	}
}

func (p *qosPeer) cut() { _ = p.socket.Close() } // fails only if it is closed

func (p *qosPeer) converse(ctx context.Context, s *server) error {
	socket, err := net.DialTimeout("tcp", s.mqtt, *patience)
	if err != nil {
		return err
	}
	defer socket.Close()
	defer p.flow.locked(func() { p.isConnected = false })
	defer context.AfterFunc(ctx, func() { socket.Close() })()
	p.flow.locked(func() {
		const userAndPassword, sessionExpiry = 0xc0, 0x11
		p.socket = socket
		p.send(mqttConnect, mqttString("MQTT"), []byte{p.flow.level, userAndPassword, 0, 0},
			p.properties(binary.BigEndian.AppendUint32([]byte{sessionExpiry}, 3600)...),
			mqttString(p.id()), mqttString(appAccount), mqttString(appAccount))
	})
	for reader := bufio.NewReader(socket); err == nil; {
		var first byte
		var body []byte
		if first, body, err = readPacket(reader); err == nil {
			p.flow.locked(func() { err = p.handle(first, body) })
		}
	}
	return err
}

func readPacket(reader *bufio.Reader) (first byte, body []byte, err error) {
	if first, err = reader.ReadByte(); err != nil {
		return 0, nil, err
	}
	length, err := binary.ReadUvarint(reader)
	if err == nil {
		body = make([]byte, length)
		_, err = io.ReadFull(reader, body)
	}
	return first, body, err
}

func (p *qosPeer) properties(encoded ...byte) []byte {
	if p.flow.level < 5 {
		return nil
	}
	return append([]byte{byte(len(encoded))}, encoded...)
}

func (p *qosPeer) send(first byte, parts ...[]byte) {
	body := slices.Concat(parts...)
	if _, err := p.socket.Write(append(binary.AppendUvarint([]byte{first}, uint64(len(body))), body...)); err != nil {
		p.cut()
	}
}

func (p *qosPeer) transmit(m *qosMessage, flags byte) {
	if m.isReceived {
		p.send(mqttPubRel, m.id())
	} else {
		p.send(mqttPublish|flags|p.flow.qos<<1, mqttString(p.flow.topic), m.id(), p.properties(), p.flow.payload(m.number))
	}
}

func (p *qosPeer) handle(first byte, body []byte) error {
	f := p.flow
	switch {
	case first == mqttConnAck && body[1] == 0:
		p.isConnected, p.connections = true, p.connections+1
		each(p.inFlight, func(m *qosMessage) { p.transmit(m, mqttDuplicate) })
		if !f.isSubscribed {
			p.send(mqttSubscribe, []byte{0, 1}, p.properties(), mqttString(f.topic), []byte{f.qos})
		}
	case first == mqttSubAck && body[len(body)-1] == f.qos:
		f.isSubscribed = true
	case first&^mqttDuplicate == mqttPublish|f.qos<<1, first == mqttPublish:
		p.receive(first, body[2+binary.BigEndian.Uint16(body):])
	case first == mqttPubRel:
		delete(p.unreleased, binary.BigEndian.Uint16(body))
		p.send(mqttPubComp, body[:2])
	case first == mqttPubComp, (first == mqttPubAck || first == mqttPubRec) && (!isRefusal(body) || f.refusals != nil):
		at := slices.IndexFunc(p.inFlight, func(m *qosMessage) bool { return slices.Equal(m.id(), body[:2]) })
		demand(at >= 0, "%s gets the packet %x %x for no message", p.id(), first, body)
		if first != mqttPubComp && isRefusal(body) {
			f.refusals[p.inFlight[at].number] = body[2]
			p.inFlight = slices.Delete(p.inFlight, at, at+1)
		} else if first == mqttPubRec {
			p.inFlight[at].isReceived = true
			p.transmit(p.inFlight[at], 0)
		} else {
			p.inFlight, f.acknowledged = slices.Delete(p.inFlight, at, at+1), f.acknowledged+1
		}
	default:
		return fmt.Errorf("refused with the packet %x %q", first, body)
	}
	p.fillWindow()
	return nil
}

func isRefusal(acknowledgement []byte) bool {
	return len(acknowledgement) > 2 && acknowledgement[2] >= 0x80
}

func (p *qosPeer) fillWindow() {
	for f := p.flow; p.isPublisher && p.isConnected && f.sent < f.quota && len(p.inFlight) < qosWindow; f.sent++ {
		p.inFlight = append(p.inFlight, &qosMessage{number: f.sent})
		p.transmit(p.inFlight[len(p.inFlight)-1], 0)
	}
}

// receive takes what follows the topic of a PUBLISH.
func (p *qosPeer) receive(first byte, rest []byte) {
	id, payload := uint16(0), rest
	if first != mqttPublish {
		id, payload = binary.BigEndian.Uint16(rest), rest[2:]
	}
	if p.flow.level == 5 {
		length, size := binary.Uvarint(payload)
		payload = payload[size+int(length):]
	}
	if !p.unreleased[id] {
		p.flow.deliver(first, payload)
	}
	if first == mqttPublish {
		return
	}
	if p.flow.qos == 1 {
		p.send(mqttPubAck, rest[:2])
	} else {
		p.unreleased[id] = true
		p.send(mqttPubRec, rest[:2])
	}
}
