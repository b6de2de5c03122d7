package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// configs has each setting of a side's streams and durable consumers by its path.
type configs map[string]string

func (s *side) configs() configs {
	all := configs{}
	for _, stream := range s.streamNames() {
		all.add(stream, s.info(stream).Config)
		var list struct{ Consumers []string }
		s.insist("CONSUMER.NAMES."+stream, nil, &list)
		for _, name := range list.Consumers {
			if strings.HasPrefix(name, "JS_SRC_") || strings.HasPrefix(name, "JS_MIRROR_") { // the server's own
				continue
			}
			var info consumerInfo
			if s.insist("CONSUMER.INFO."+stream+"."+name, nil, &info, codeNoConsumer); info.Config["durable_name"] != nil {
				all.add(stream+"/"+name, info.Config)
			}
		}
	}
	return all
}

// add leaves out what depends on the server's version: its own metadata, and whether it prints zero values.
func (c configs) add(path string, value any) {
	switch value := value.(type) {
	case object:
		for key, member := range value {
			if !strings.HasPrefix(key, "_nats.") && key != "natrium.waits_for" {
				c.add(path+"."+key, member)
			}
		}
	case []any:
		for i, element := range value {
			c.add(fmt.Sprint(path, ".", i), element)
		}
	default:
		if !slices.Contains([]any{nil, false, 0.0, "", "0001-01-01T00:00:00Z"}, value) {
			c[path] = fmt.Sprint(value)
		}
	}
}

func (s *side) checkConfigs(wanted configs) {
	actual := s.configs()
	both := maps.Clone(wanted)
	maps.Copy(both, actual)
	var differences []string
	for _, path := range slices.Sorted(maps.Keys(both)) {
		if actual[path] != wanted[path] {
			differences = append(differences, fmt.Sprintf("%s is %q, not %q", path, actual[path], wanted[path]))
		}
	}
	if differences != nil {
		s.run.fail("configuration at the %s: %.1500s", s.name, strings.Join(differences, "; "))
	}
}
