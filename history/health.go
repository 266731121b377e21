package history

// NotShown is the F of the observer event at the end of a run that lists the nodes which were not
// shown to hold the newest writes. Such a node may only forward or redirect.
const NotShown = "not-shown"

// Unexpected begins the Error of an operation whose answer the scenario does not describe.
const Unexpected = "unexpected answer: "
