package load

import (
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"strings"
)

// intent is a viewer's request. Its value is the one that the API must store: "+video", "-video", or "x" to erase
// the viewer.
type intent struct{ viewer, value string }

// randomIntent returns an intent about a video. Since the viewers are few, many intents repeat or race each other.
func (l *Load) randomIntent(random *rand.Rand, video string) intent {
	viewer := fmt.Sprintf("viewer-%d", random.IntN(l.cfg.Viewers))
	switch n := random.IntN(100); {
	case n == 0:
		return intent{viewer, "x"}
	case n < 40:
		return intent{viewer, "-" + video}
	}
	return intent{viewer, "+" + video}
}

// intend sends an intent until it is acknowledged, and logs its receipt.
func (l *Load) intend(in intent) {
	var receipt string
	answer := l.insist(func() (answer int) {
		receipt, answer = l.tryIntent(in)
		return answer
	})
	l.write(answer, receipt+"/"+in.viewer+"/"+in.value)
}

// tryIntent sends an intent once. Every failure is worth another try, since repeating an intent does no harm.
func (l *Load) tryIntent(in intent) (receipt string, answer int) {
	method, url := http.MethodDelete, l.cfg.URL+"/viewers/"+in.viewer
	if in.value != "x" {
		url += "/likes/" + in.value[1:]
	}
	if in.value[0] == '+' {
		method = http.MethodPut
	}
	req, err := http.NewRequest(method, url, nil)
	if err != nil {
		return "", unknown
	}
	req.Header.Set("Authorization", "Bearer "+l.cfg.Key)
	resp, err := l.client.Do(req)
	if err != nil {
		return "", unknown
	}
	defer resp.Body.Close()
	var body struct{ Receipt string }
	text, err := io.ReadAll(io.LimitReader(resp.Body, 1<<16))
	if err != nil || resp.StatusCode != http.StatusAccepted || json.Unmarshal(text, &body) != nil {
		return "", unknown
	}
	place := strings.SplitN(body.Receipt, ".", 3) // the judge wants the partition and the offset, without the topic
	return strings.Join(place[:min(len(place), 2)], "."), intended
}
