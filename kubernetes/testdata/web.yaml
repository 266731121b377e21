# A server with probes, in the one image that every test cluster has.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: web}
spec:
  replicas: 1
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      hostNetwork: false
      terminationGracePeriodSeconds: 1
      containers:
        - name: web
          image: debian:bookworm-slim
          command: [perl, -MIO::Socket::INET, -e]
          args:
            - |
              $SIG{PIPE} = 'IGNORE';
              $server = IO::Socket::INET->new(LocalPort => 8080, Listen => 99, ReuseAddr => 1);
              while ($c = $server->accept) { sysread $c, $_, 9999; print $c "HTTP/1.0 200 OK\r\n\r\n"; close $c }
          readinessProbe: {httpGet: {port: 8080}, periodSeconds: 1, failureThreshold: 1}
          livenessProbe: {httpGet: {port: 8080}, periodSeconds: 1, failureThreshold: 1000}
