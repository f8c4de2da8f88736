package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"distributed-counter/test/bench/internal/probe"
)

const (
	pages    = 100
	buttons  = 30  // on a page
	regulars = 300 // visitors with a token; each likes one video on every tenth page, so each video has one like
	writers  = 256
)

var client = &http.Client{Timeout: time.Minute, Transport: &http.Transport{MaxIdleConnsPerHost: writers}}

func video(page, button int) string { return fmt.Sprintf("article-%d-comment-%d", page, button) }

// queries holds the list of videos of each page.
var queries = func() (all [pages]string) {
	for page := range all {
		ids := make([]string, buttons)
		for button := range ids {
			ids[button] = video(page, button)
		}
		all[page] = "?ids=" + strings.Join(ids, ",")
	}
	return all
}()

func (s *site) readTotals(ctx context.Context, _ int) error { return s.read(ctx, "/totals", "") }

func (s *site) readCounts(ctx context.Context, _ int) error {
	if s.peer { // it has no windows
		return s.read(ctx, "/totals", "")
	}
	return s.read(ctx, "/videos/likes", "")
}

func (s *site) readLiked(ctx context.Context, n int) error {
	return s.read(ctx, "/viewers/me/likes", s.tokens[n%regulars])
}

func (s *site) read(ctx context.Context, path, token string) error {
	return probe.Send(ctx, client, http.MethodGet, s.gateway+path+queries[rand.N(pages)], token, nil)
}

// view is the nth page view. One visitor in ten has a token, and one in a hundred likes.
func (s *site) view(ctx context.Context, n int) error {
	err := s.readTotals(ctx, n)
	if n%10 == 0 {
		err = errors.Join(err, s.readLiked(ctx, n/10))
	}
	if n%100 == 0 {
		err = errors.Join(err, s.newLike(ctx, video(rand.N(pages), rand.N(buttons))))
	}
	return err
}

func (s *site) newToken() (string, error) {
	return signIn.Sign(fmt.Sprint("visitor-", s.newcomers.Add(1)), time.Now().Add(24*time.Hour))
}

// newLike sends the like of a new visitor, so it always counts.
func (s *site) newLike(ctx context.Context, video string) error {
	token, err := s.newToken()
	if err != nil {
		return err
	}
	return s.like(ctx, token, video)
}

// regularLike sends a like with a token that the API has seen before. All regulars like a video, and then the next.
func (s *site) regularLike(ctx context.Context, _ int) error {
	n := s.regularLikes.Add(1)
	return s.like(ctx, s.tokens[n%regulars], fmt.Sprint("story-", n/regulars))
}

func (s *site) like(ctx context.Context, token, video string) error {
	if err := probe.Send(ctx, client, http.MethodPut, s.api+"/viewers/me/likes/"+video, token, nil); err != nil {
		return err
	}
	s.acknowledged.add(video)
	return nil
}

// fill sends the likes of the regular visitors, once, and fails unless every page then shows them.
func (s *site) fill(ctx context.Context) (err error) {
	if s.tokens != nil {
		return nil
	}
	s.tokens = make([]string, regulars)
	for i := range s.tokens {
		if s.tokens[i], err = s.newToken(); err != nil {
			return err
		}
	}
	var likes errgroup.Group
	likes.SetLimit(writers)
	for i := range pages * buttons {
		likes.Go(func() error { return s.like(ctx, s.tokens[i%regulars], video(i/buttons, i%buttons)) })
	}
	if err := likes.Wait(); err != nil {
		return err
	}
	if err := s.recount(ctx); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for page := 0; page < pages; {
		if err := s.check(ctx, page); err == nil {
			page++
		} else if sleep(ctx, time.Second) != nil {
			return fmt.Errorf("%s: %w", s.name, err)
		}
	}
	return nil
}

// check reads a page as the visitor who likes its first video.
func (s *site) check(ctx context.Context, page int) error {
	var got struct{ Liked []string }
	if err := s.get(ctx, "/viewers/me/likes"+queries[page], s.tokens[page*buttons%regulars], &got); err != nil {
		return err
	}
	if !slices.Equal(got.Liked, []string{video(page, 0)}) {
		return fmt.Errorf("page %d shows %v as liked: expected its first video", page, got.Liked)
	}
	return nil
}

// get decodes an answer of the gateway. The token may be empty.
func (s *site) get(ctx context.Context, path, token string, answer any) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, s.gateway+path, nil)
	if err != nil {
		return err
	}
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	resp, err := client.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("GET %s: %s", req.URL.Path, resp.Status)
	}
	return json.NewDecoder(resp.Body).Decode(answer)
}
