// Package replicas forwards requests between gateways behind the same balancer. A client of HTTP
// long-polling uses several connections, and the balancer may send one of them to a gateway that
// does not have the client's session.
//
//	client ──GET /socket.io/?sid=A…──► balancer ──► gateway B ──► gateway A
//
// Each gateway chooses a random name when it starts, and its session ids begin with that name. A request
// with a session id of another gateway is forwarded to that gateway.
// A polling request is forwarded as an HTTP request, and a WebSocket goes through
// a tunnel. To find the address for an unknown name, a gateway requests /replica
// from each peer that the operator has listed. Clients cannot make a gateway connect to any other
// address.
//
// Callers need not care about the names and addresses of other gateways, nor about the connections
// to them. The package does not interpret what it forwards.
//
// Demanding a sticky balancer would fail with TCP balancers, which know only addresses. A signed address in the
// session id would need another secret, and sessions in a shared store would cost a write per poll. Offering only
// WebSocket would shut out clients that begin with polling.
//
// A request is forwarded only once, and in plain HTTP.
package replicas
