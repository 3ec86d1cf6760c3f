// Preloaded into the test cluster's processes, this turns a bind to 0.0.0.0 into one to 127.0.0.1.
// Hadoop has no setting for the address of the shuffle handler or of an application master.
// IPv4 is enough, because the JVMs run with java.net.preferIPv4Stack.
#include <arpa/inet.h>
#include <sys/syscall.h>
#include <unistd.h>

int bind(int socket, const struct sockaddr *address, socklen_t length) {
  struct sockaddr_in copy;
  if (length >= sizeof copy && address->sa_family == AF_INET) {
    copy = *(const struct sockaddr_in *)address;
    if (copy.sin_addr.s_addr == htonl(INADDR_ANY)) copy.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    return syscall(SYS_bind, socket, &copy, sizeof copy);
  }
  return syscall(SYS_bind, socket, address, length);
}
