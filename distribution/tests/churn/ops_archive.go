package main

import "fmt"

// The servers know one directory by two names.
const (
	archiveName  = "cold"
	archiveAlias = "alias"
)

func archivedIn(name string) object {
	return object{"metadata": object{"natrium.archive": name, "natrium.local_bytes": "4KB"}}
}

// expectUnlessInDoubt gives up when a late change may have taken the stream or its archive away.
func (t turn) expectUnlessInDoubt(what string, step func() error) {
	t.expect(t.name+" "+what, func() error {
		if t.isInDoubt.Load() {
			return nil
		}
		return step()
	})
}

// awaitUpload publishes until the archive has a message that came after the call.
func (t turn) awaitUpload(name string) {
	var before *streamInfo
	t.expectUnlessInDoubt("uploads to "+name, func() error {
		info, err := t.info()
		if err != nil {
			return err
		}
		if before == nil {
			before = &info
		}
		archive := info.State.Archive
		if archive.Name == name && archive.Error == "" && archive.RemoteBytes > before.State.Bytes {
			return nil
		}
		t.publish(bulky)
		return fmt.Errorf("%+v", archive)
	})
}

// takeArchiveOver asks the owner to become the owner, which must cost it nothing.
func (t turn) takeArchiveOver() error {
	t.awaitUpload(archiveName)
	t.expectUnlessInDoubt("takes its own archive over", func() error {
		defer inBackground(t.ctx, t.surge)()
		var answer struct {
			Success bool
			Missing int `json:"missing_objects"`
		}
		if err := t.admin.api("STREAM.ARCHIVE.TAKEOVER."+t.name, nil, &answer); err != nil {
			t.note("  takeover of %s: %v", t.name, err)
			return err
		}
		if !answer.Success || answer.Missing > 0 {
			t.fault("%s: the takeover was answered with %+v", t.name, answer)
		}
		t.count("archive-takeovers", 1)
		return nil
	})
	t.awaitUpload(archiveName)
	return nil
}

// renameArchive takes half of its changes back without waiting for the stream to follow.
func (t turn) renameArchive() error {
	t.awaitUpload(archiveName)
	err := t.update(archivedIn(archiveAlias))
	if err == nil && t.choices.IntN(2) == 0 {
		t.awaitUpload(archiveAlias)
		t.audit()
		t.count("archive-renames", 1)
	}
	t.pause()
	t.resetConfig()
	t.awaitUpload(archiveName)
	return err
}
