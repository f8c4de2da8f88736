package sink

import (
	"context"
	"encoding/csv"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
)

// exported has the columns that "counter import" takes from each table.
var exported = map[string][]string{
	"likes_totals": {"video", "total"},
	pairsTable:     {"viewer", "video", "liked_at"},
}

// export writes a table as CSV. It needs no Kafka, and changes nothing.
func (db *database) export(ctx context.Context, table string, w io.Writer, log *slog.Logger) error {
	columns, known := exported[table]
	if !known {
		return errors.New("--csv needs the name of a table: likes_totals or viewer_likes")
	}
	var values []string
	for _, name := range columns {
		values = append(values, fmt.Sprintf(db.hex, name)) // a client's rows cannot have every character
	}
	if !db.server && !db.hasFile() {
		return errors.New("DATABASE_URL names no file that exists: give the file's path")
	}
	query := "SELECT " + strings.Join(values, ", ") + " FROM " + table + ";\n"
	rows, err := db.transact(ctx, &status{log: log}, verbatim(query))
	if err != nil {
		return fmt.Errorf("read the table %s: %w", table, err)
	}
	for _, r := range rows {
		for i, value := range r {
			text, err := hex.DecodeString(value)
			if err != nil {
				return fmt.Errorf("read the table %s: %w", table, err)
			}
			r[i] = string(text)
		}
	}
	return csv.NewWriter(w).WriteAll(slices.Insert(rows, 0, columns))
}
