package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

// platforms holds the addresses of CORRAL_URL, and the index of the one in use.
type platforms struct {
	urls  []string
	index atomic.Int64
}

func newPlatforms() *platforms {
	p := &platforms{}
	for _, url := range strings.Split(cmp.Or(os.Getenv("CORRAL_URL"), "http://127.0.0.1:8181"), ",") {
		p.urls = append(p.urls, strings.Trim(url, " /"))
	}
	p.index.Store(rand.Int64N(int64(len(p.urls))))
	return p
}

// attempt runs work at the platform in use, and turns to the next one if that fails.
func (p *platforms) attempt(ctx context.Context, work func(context.Context, string) error) error {
	index := p.index.Load()
	err := work(ctx, p.urls[index])
	if err != nil && ctx.Err() != context.Canceled {
		log.Printf("failed to call %s: %v", p.urls[index], err)
		p.index.Store((index + 1) % int64(len(p.urls)))
	}
	return err
}

// repeat runs work again whenever it ends.
func (p *platforms) repeat(ctx context.Context, work func(context.Context, string) error, pauseMax time.Duration) {
	for pause := time.Second; ctx.Err() == nil; {
		err := p.attempt(ctx, work)
		if errors.Is(err, context.DeadlineExceeded) {
			pause = min(2*pause, pauseMax)
		} else {
			pause = time.Second
		}
		if refusal := problemOf(err); refusal.status == http.StatusTooManyRequests {
			sleep(ctx, refusal.retryAfter)
		}
		sleep(ctx, pause/2+rand.N(pause))
	}
}

// try gives up soon, because an outage must not keep a process from stopping.
func (p *platforms) try(method, path string, body any) {
	for range max(2, len(p.urls)) {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		err := p.attempt(ctx, func(ctx context.Context, url string) error { return call(ctx, method, url+path, body, nil) })
		cancel()
		if err == nil {
			return
		}
	}
}

// A problem is an answer with an error status.
type problem struct {
	status     int
	text       string
	retryAfter time.Duration
}

func (p problem) Error() string { return fmt.Sprint(p.status, " ", p.text) }

func problemOf(err error) (found problem) {
	errors.As(err, &found)
	return found
}

func open(ctx context.Context, method, url string, header http.Header, body any) (io.ReadCloser, error) {
	var content bytes.Buffer
	if body != nil {
		header.Set("Content-Type", "application/json")
		if err := json.NewEncoder(&content).Encode(body); err != nil {
			return nil, err
		}
	}
	if token := os.Getenv("CORRAL_TOKEN"); token != "" {
		header.Set("Authorization", "Bearer "+token)
	}
	request, err := http.NewRequestWithContext(ctx, method, url, &content)
	if err != nil {
		return nil, err
	}
	request.Header = header
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	if answer.StatusCode < 300 {
		return answer.Body, nil
	}
	defer answer.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(answer.Body, 4096))
	seconds, _ := strconv.Atoi(answer.Header.Get("Retry-After"))
	return nil, problem{answer.StatusCode, string(text), time.Duration(seconds) * time.Second}
}

func call(ctx context.Context, method, url string, body, result any) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	answer, err := open(ctx, method, url, http.Header{}, body)
	if err != nil {
		return err
	}
	defer answer.Close()
	if result == nil {
		return nil
	}
	return json.NewDecoder(answer).Decode(result)
}

// sleep returns false if the context ends first.
func sleep(ctx context.Context, duration time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(duration):
		return true
	}
}
