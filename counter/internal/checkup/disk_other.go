//go:build !linux

package checkup

import "errors"

func diskUse(string) (percent int, err error) { return 0, errors.ErrUnsupported }
