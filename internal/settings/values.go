package settings

import "strings"

// Value is a setting with the value that a process would use.
type Value struct {
	Name  string
	Value string
	// From is the name of the variable that supplied the value: the
	// setting's name or an alias. It is empty if the value is the default.
	From string
}

// Values returns the values of the settings, in the order in which -h prints them.
// It leaves out the settings that are accepted but ignored. A value that [Load]
// would refuse is returned too. Passwords and other secrets are hidden, also within a URL.
func Values(environ []string) []Value {
	l := loader{env: parse(environ), known: map[string]bool{}}
	var all []Value
	for _, row := range Table() {
		from, value := l.lookup(row)
		if row.set == nil {
			continue
		}
		if strings.HasPrefix(from, tracePrefix) && row.set(new(Settings), value) != nil {
			from = "" // Load ignores the value
		}
		if from == "" {
			value = row.Default
			if row.derived != nil {
				value = row.derived(&l.settings)
			}
		}
		if row.secret && value != "" {
			value = "(hidden)"
		}
		l.read(row) // the defaults of later rows may depend on this value
		all = append(all, Value{Name: row.Name, Value: hide(value), From: from})
	}
	return all
}
