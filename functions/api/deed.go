package api

import (
	"bytes"
	"cmp"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"distributed-counter/internal/http/respond"
	"distributed-counter/internal/text"
)

// A write may carry more than its route reads: clients add parameters, headers and bodies. One rule judges all three.
// Whatever says what to count must agree with what the request does, or the request is refused. All else, such as
// source=ios, must not cost a like.

// deed is what a write does, by its method and its path.
type deed struct {
	method string
	video  string // "" if the body names the videos
	viewer string // "" for an anonymous like, and if the route does not know its viewer yet
	named  bool   // whether the like is a viewer's, which counts once without a key
	key    string // the header Idempotency-Key, without quotes
}

// subject is what a name in a request speaks of.
type subject int

const (
	ofNothing subject = iota
	ofCount
	ofState    // whether the video is liked afterwards
	ofOpposite // whether it is not
	ofTitle    // people's text, which may be any word
	ofKey
	ofMethod
	ofVideo
	ofViewer
	ofSecret
)

// subjects has the API's own words, and what frameworks call the same things. They are in the form of [subjectOf].
var subjects = map[string]subject{
	"count": ofCount, "likes": ofCount, "amount": ofCount, "delta": ofCount, "increment": ofCount, "quantity": ofCount,
	"like": ofState, "liked": ofState,
	"unlike": ofOpposite, "unliked": ofOpposite, "dislike": ofOpposite, "disliked": ofOpposite,
	"title": ofTitle, "videotitle": ofTitle,
	"key": ofKey, "idempotencykey": ofKey, "xidempotencykey": ofKey,
	"method": ofMethod, "xhttpmethod": ofMethod, "xhttpmethodoverride": ofMethod, "xmethodoverride": ofMethod,
	"video": ofVideo, "videos": ofVideo, "videoid": ofVideo, "videoids": ofVideo,
	"viewer": ofViewer, "viewerid": ofViewer,
	"secret": ofSecret,
}

// truths has the words that clearly say yes or no.
var truths = map[string]bool{
	"true": true, "t": true, "1": true, "yes": true, "on": true,
	"false": false, "f": false, "0": false, "no": false, "off": false, "-1": false, "unlike": false, "dislike": false,
}

var remedies = map[subject]string{
	ofCount:  "send a count in the body of POST /likes",
	ofState:  "like with POST or PUT, take a like back with DELETE, or send a guest's like in the body of POST /guests",
	ofKey:    "send the header Idempotency-Key with one like, or the member 'key' in a batch",
	ofMethod: "send the request with that method",
	ofVideo:  "name a video in the path, or in the body of POST /likes",
	ofViewer: "send a viewer's like as PUT /viewers/{viewer}/likes/{video}",
	ofSecret: "send it in the body",
}

// subjectOf ignores the letter case, dashes and underscores.
func subjectOf(name string) subject {
	folded := make([]byte, 0, 24) // a constant capacity keeps it off the heap
	for i := 0; i < len(name) && len(folded) < cap(folded); i++ {
		if c := name[i]; c != '-' && c != '_' {
			folded = append(folded, c|0x20)
		}
	}
	return subjects[string(folded)]
}

// contradiction returns the subject on which a name and its value disagree with the deed, or ofNothing.
func (d deed) contradiction(name, value string) subject {
	about, word := subjectOf(name), strings.ToLower(strings.TrimSpace(value))
	takesBack := d.method == http.MethodDelete
	agrees := true
	switch {
	case word == "":
	case about == ofNothing: // a value can speak under any name, as in action=unlike
		if !takesBack && (word == "unlike" || word == "dislike") {
			return ofState
		}
	case about == ofCount:
		n, _ := strconv.ParseFloat(word, 64)
		agrees = n == 1 || n == -1 && takesBack || word == "true" && !takesBack
	case about == ofState:
		liked, plain := truths[word]
		agrees = value == d.video || !plain || liked != takesBack
		if _, err := strconv.ParseFloat(word, 64); err == nil && !plain && value != d.video {
			return ofCount
		}
	case about == ofOpposite:
		if !takesBack && (truths[word] || value == d.video) {
			return ofState
		}
	case about == ofKey:
		agrees = d.named || strings.Trim(value, `"`) == d.key
	case about == ofMethod: // method=click says nothing of HTTP
		agrees = takesBack || word != "delete" && word != "unlike"
	case about == ofVideo:
		agrees = value == d.video
	case about == ofViewer:
		agrees = value == d.viewer || d.named && value == "me"
	case about == ofSecret:
		agrees = !d.named || d.viewer != "" // only a guest has one
	}
	if agrees {
		return ofNothing
	}
	return about
}

func (d deed) judge(place, name, value string) error {
	about := d.contradiction(name, value)
	if about == ofNothing {
		return nil
	}
	return respond.NewError(http.StatusBadRequest,
		"the "+place+" '"+name[:min(len(name), 40)]+"' has no effect, so nothing was stored: "+remedies[about])
}

// checkHead judges the parameters and the headers of a request.
func (d deed) checkHead(r *http.Request) error {
	for name, value := range respond.Parameters(r.URL.RawQuery) {
		value, _ = url.QueryUnescape(value) // a malformed value says nothing
		// Proxies use the name key for keys of their own.
		if err := d.judge("parameter", name, value); err != nil && name != "key" {
			return err
		}
	}
	for name, values := range r.Header {
		// Proxies add headers of many names, such as Key or Viewer, so only those with a dash or an underscore count.
		if name == "Idempotency-Key" || !strings.ContainsAny(name, "-_") || subjectOf(name) == ofNothing {
			continue
		}
		if err := d.judge("header", name, values[0]); err != nil {
			return err
		}
	}
	return nil
}

// check judges a request whose route reads no body. It reads the body.
func (d deed) check(w http.ResponseWriter, r *http.Request) error {
	body, err := readBody(w, r)
	if err != nil {
		return err
	}
	return cmp.Or(d.checkHead(r), d.checkBody(body))
}

// saysNothing reports whether a body is what clients send in place of none.
func saysNothing(body []byte) bool {
	switch string(bytes.TrimSpace(body)) {
	case "", "{}", "null", `""`:
		return true
	}
	return false
}

// looseMember finds a name and its value in a form, in a part of a multipart form, and in JSON that a shell has broken.
var looseMember = regexp.MustCompile(`([\w-]+)\]?(?:["']?\s*[:=]\s*|"\r\n\r\n)["']?([^"',&}\r\n]*)`)

func (d deed) checkBody(body []byte) error {
	if saysNothing(body) {
		return nil
	}
	if decoded, err := io.ReadAll(text.NewReader(bytes.NewReader(body))); err == nil {
		body = decoded
	}
	if json.Valid(body) {
		decoder := json.NewDecoder(bytes.NewReader(body))
		decoder.UseNumber()
		var value any
		_ = decoder.Decode(&value) // it is valid
		return d.checkJSON("", value)
	}
	loose := string(body)
	if strings.ContainsAny(d.video, `"',}`) { // these would end the id early
		loose = strings.ReplaceAll(loose, d.video, url.QueryEscape(d.video))
	}
	for _, member := range looseMember.FindAllStringSubmatch(loose, -1) {
		err := d.judge("field", member[1], member[2])
		if decoded, _ := url.QueryUnescape(member[2]); err != nil && d.contradiction(member[1], decoded) != ofNothing {
			return err
		}
	}
	return nil
}

// checkJSON judges a value with a name, which is empty for the whole body. It looks into an object that wraps the like,
// as {"like":{"count":5}} does, but not into others, such as a description of the page.
func (d deed) checkJSON(name string, value any) (err error) {
	switch v := value.(type) {
	case map[string]any:
		if about := subjectOf(name); name != "" && name != "data" && about != ofState && about != ofCount {
			return nil
		}
		for member, value := range v {
			err = cmp.Or(err, d.checkJSON(member, value))
		}
	case []any:
		for _, element := range v {
			err = cmp.Or(err, d.checkJSON(name, element))
		}
	case json.Number:
		return d.judge("member", cmp.Or(name, "count"), v.String())
	case bool:
		return d.judge("member", cmp.Or(name, "liked"), strconv.FormatBool(v))
	case string:
		return d.judge("member", name, v)
	}
	return err
}

// checkErasure refuses an erasure of a viewer that says anything at all, since that can only mean "less than all".
func checkErasure(w http.ResponseWriter, r *http.Request) error {
	body, err := readBody(w, r)
	if err != nil {
		return err
	}
	said := "a body"
	if name, _, _ := strings.Cut(r.URL.RawQuery, "="); r.URL.RawQuery != "" {
		said = "the parameter '" + name[:min(len(name), 40)] + "'"
	} else if saysNothing(body) {
		return nil
	}
	return respond.NewError(http.StatusBadRequest, "this request erases all likes of the viewer, and "+said+
		" has no effect, so nothing was stored: leave it out, or take one like back with DELETE /viewers/{viewer}/likes/{video}")
}
