// go-redis; README.md describes the settings and the output.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

func connect(recommended bool) *redis.ClusterClient {
	options := &redis.ClusterOptions{}
	for _, host := range strings.Split(os.Getenv("SEEDS"), ",") {
		options.Addrs = append(options.Addrs, host+":6379")
	}
	if recommended {
		options.DialTimeout = 500 * time.Millisecond
		options.DialerRetries = 1
		options.MaxRedirects = 8
		options.ClusterStateReloadInterval = 2 * time.Second
	}
	return redis.NewClusterClient(options)
}

func report(workload, result string, detail any) {
	fmt.Println(time.Now().UnixMilli(), workload, result, detail)
}

func repeat(workload string, request func(n int) error) {
	for n := 0; ; n++ {
		if err := request(n); err != nil {
			report(workload, "error", err)
		} else {
			report(workload, "ok", n)
		}
		time.Sleep(100 * time.Millisecond)
	}
}

func main() {
	ctx, key, recommended := context.Background(), os.Getenv("KEY"), os.Getenv("RECOMMENDED") == "true"
	client := connect(recommended)
	go repeat("write", func(n int) error { return client.RPush(ctx, key, n).Err() })

	script := redis.NewScript(os.Getenv("SCRIPT"))
	if err := script.Load(ctx, client).Err(); err != nil {
		log.Fatal(err)
	}
	run := script.EvalSha
	if recommended {
		run = script.Run
	}
	go repeat("script", func(int) error { return run(ctx, client, []string{key}).Err() })

	subscriber := connect(recommended)
	if recommended {
		repeat("subscribe", func(int) error { return receive(ctx, subscriber) })
	}
	for message := range subscriber.SSubscribe(ctx, os.Getenv("CHANNEL")).Channel() {
		report("message", "ok", message.Payload)
	}
}

// receive returns at the first error. Channel() hides a MOVED reply to SSUBSCRIBE, and then waits for ever.
func receive(ctx context.Context, client *redis.ClusterClient) error {
	client.ReloadState(ctx)
	subscription := client.SSubscribe(ctx, os.Getenv("CHANNEL"))
	defer subscription.Close()
	for {
		message, err := subscription.ReceiveMessage(ctx)
		if err != nil {
			return err
		}
		report("message", "ok", message.Payload)
	}
}
