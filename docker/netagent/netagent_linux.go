package netagent

import "schism/cluster/netagent"

const Lease = netagent.Lease

var RunOnThread = netagent.RunOnThread
