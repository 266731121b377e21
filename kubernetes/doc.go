// Package kubernetes runs a cluster as pods. It runs in a pod itself: clients and faults are then
// as near to the nodes as these are to each other, and the network of one person does not matter.
//
// Each machine with a node has an agent pod. It is privileged and sees all processes of the
// machine, so the pods of the nodes need no privileges and do not change. For each node, schism
// runs a net agent there (package netagent), which enters the network of the node's pod.
//
// In pods that schism starts, it starts and kills the program itself, so the kubelet delays
// nothing. The agent mounts a disk that can fail over the data folder, so that disk goes away if
// the agent dies. To recognize connections through a Service, agents mark the segments between the
// nodes in an unused field of the TCP header.
//
// For existing pods, the run's pod gets a role to execute commands in them, and deletes that role
// at its end. If the pod dies without warning, the next run or schism clean deletes it. The
// database's container is the one that declares client.port, or else the one for commands. The
// restart of a side-car is only logged. The network policies for probes isolate no further pod.
package kubernetes
