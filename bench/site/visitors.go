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

	"distributed-counter/bench/internal/probe"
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

func (s *site) readTotals(ctx context.Context, _ int) error { return s.read(ctx, s.totals, "") }

func (s *site) readCounts(ctx context.Context, _ int) error {
	if s.peer { // it has no windows
		return s.read(ctx, s.totals, "")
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

func (s *site) like(ctx context.Context, token, video string) error {
	return probe.Send(ctx, client, http.MethodPut, s.api+"/viewers/me/likes/"+video, token, nil)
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
	var got struct {
		Totals map[string]int
		Videos []struct{ Total int }
		Liked  []string
	}
	for _, path := range []string{s.totals, "/viewers/me/likes"} {
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, s.gateway+path+queries[page], nil)
		if err != nil {
			return err
		}
		req.Header.Set("Authorization", "Bearer "+s.tokens[page*buttons%regulars])
		resp, err := client.Do(req)
		if err != nil {
			return err
		}
		if err := errors.Join(json.NewDecoder(resp.Body).Decode(&got), resp.Body.Close()); err != nil {
			return err
		}
	}
	right := slices.Equal(got.Liked, []string{video(page, 0)})
	for i := range buttons {
		right = right && (got.Totals[video(page, i)] == 1 || i < len(got.Videos) && got.Videos[i].Total == 1)
	}
	if !right {
		return fmt.Errorf("page %d has %+v: expected totals of 1, and the first video liked", page, got)
	}
	return nil
}
