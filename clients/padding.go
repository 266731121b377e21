package clients

// UserSizer is a Sizer whose requests the user has written, perhaps only for small numbers. It pads
// only the values of registers, and a run first tries whether such a value comes back.
type UserSizer interface {
	Sizer
	MayRejectPadding()
}
