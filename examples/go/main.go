// SQL over gRPC, with stubs generated from Halcyon's .proto files.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	pb "example/halcyonv1"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

func text(value string) *pb.SqlValue {
	return &pb.SqlValue{Kind: &pb.SqlValue_Text{Text: value}}
}

func integer(value int64) *pb.SqlValue {
	return &pb.SqlValue{Kind: &pb.SqlValue_Integer{Integer: value}}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	router, _, _ := strings.Cut(os.Getenv("HALCYON_ROUTER"), ",")
	if router == "" {
		router = "127.0.0.1:7400"
	}
	// Debian's gRPC predates grpc.NewClient.
	connection := must(grpc.Dial(router, grpc.WithInsecure()))
	defer connection.Close()
	sql := pb.NewSqlClient(connection)
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()

	must(sql.Execute(ctx, &pb.SqlExecuteRequest{
		Sql: "CREATE TABLE IF NOT EXISTS example_peaks (name text PRIMARY KEY, metres int)",
	}))

	// A batch is one transaction. A statement without a text has that of the request.
	response := must(sql.Execute(ctx, &pb.SqlExecuteRequest{
		Sql: "INSERT INTO example_peaks VALUES ($1, $2) ON CONFLICT DO NOTHING",
		Batch: []*pb.SqlStatement{
			{Parameters: []*pb.SqlValue{text("Eiger"), integer(3967)}},
			{Parameters: []*pb.SqlValue{text("Jungfrau"), integer(4158)}},
			{Sql: "SELECT name, metres FROM example_peaks ORDER BY metres"},
		},
	}))
	for _, row := range response.Results[2].Rows {
		fmt.Printf("%s: %d m\n", row.Values[0].GetText(), row.Values[1].GetInteger())
	}

	var trailer metadata.MD
	_, err := sql.Execute(ctx, &pb.SqlExecuteRequest{
		Sql:        "INSERT INTO example_peaks VALUES ($1, NULL)",
		Parameters: []*pb.SqlValue{text("Eiger")},
	}, grpc.Trailer(&trailer))
	fmt.Println(status.Code(err), trailer.Get("halcyon-sqlstate"))
}
