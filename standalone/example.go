package main

import (
	"fmt"
	"net"
	"net/url"
	"os"
	"strings"
	"time"

	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/settings"
	"distributed-counter/standalone/stack"
)

// curl returns a command that sends a like that the settings allow, or a sentence if they allow none. A key, and a
// token that this program's settings cannot sign, are variables of the shell. The command has no double quotes, which
// the log would escape.
func curl(s settings.Settings, p stack.Place) string {
	_, port, _ := net.SplitHostPort(p.API)
	api := "localhost:" + port
	if len(s.API.Stages) > 0 {
		api += "/" + s.API.Stages[0]
	}
	video, access := exampleVideo(s, p), s.Auth(nil)
	_, cannotSign := access.Sign("ann", time.Now())
	viewers := s.Pairs().On && !access.ClosesViewers()
	var ticket string
	if s.TicketSecret != "" {
		id, _ := url.QueryUnescape(video)
		if id != video { // a shell might not read it as one word
			id, video = "$VIDEO", "$VIDEO"
		}
		ticket = fmt.Sprintf("'?ticket='$(%s ticket %s)", counter(os.Args[0]), id)
	}
	switch {
	case access.Anonymous != auth.Off:
		return fmt.Sprintf("curl -X POST %s/videos/%s/likes%s", api, video, ticket)
	case viewers && cannotSign == nil:
		return fmt.Sprintf("curl -X PUT --oauth2-bearer $(%s token ann) %s/viewers/me/likes/%s%s",
			counter(os.Args[0]), api, video, ticket)
	case len(s.APIKeys) > 0:
		return fmt.Sprintf("curl -X POST --oauth2-bearer $KEY %s/videos/%s/likes", api, video)
	case viewers:
		return fmt.Sprintf("curl -X PUT --oauth2-bearer $TOKEN %s/viewers/me/likes/%s%s", api, video, ticket)
	}
	return "nobody can, since COUNTER_ANONYMOUS is off: set COUNTER_API_KEYS"
}

// waysIn says how to get more than a stranger may, or returns "" if the settings have a way already.
func waysIn(s settings.Settings) string {
	if s.TrialAsked || s.Auth(nil).HasCredentials() {
		return ""
	}
	return "start with COUNTER_TRIAL=on, or with a key from " + counter(os.Args[0]) + " key"
}

// exampleVideo returns an id that can be liked, as a segment of a path. By default it is "cat", which fits on a narrow
// terminal. In a demo it is a listed video, since only those have a card.
func exampleVideo(s settings.Settings, p stack.Place) string {
	rule := s.VideoRule()
	id := rule.Example()
	if s.ListedOnly || s.Dev && s.VideosFile != "" {
		id = ""
	}
	for _, v := range p.Videos {
		if id == "" && rule.Allows([]byte(v.ID)) {
			id = string(v.ID)
		}
	}
	if id == "" {
		return "$VIDEO"
	}
	return strings.ReplaceAll(url.QueryEscape(id), "+", "%20") // unlike PathEscape, it escapes & and $
}
