// Solves stage 2 with the node's name and a counter.
#include <stdio.h>
#include <string.h>

int main(void) {
  char line[4096], client[32], node[32], type[32];
  int msg_id, count = 0;
  while (fgets(line, sizeof line, stdin)) {
    sscanf(strstr(line, "\"src\""), "\"src\":\"%31[^\"]", client);
    sscanf(strstr(line, "\"dest\""), "\"dest\":\"%31[^\"]", node);
    sscanf(strstr(line, "\"type\""), "\"type\":\"%31[^\"]", type);
    sscanf(strstr(line, "\"msg_id\""), "\"msg_id\":%d", &msg_id);
    printf("{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{", node, client);
    if (strcmp(type, "generate") == 0) {
      printf("\"id\":\"%s-%d\",", node, count++);
    }
    printf("\"type\":\"%s_ok\",\"in_reply_to\":%d}}\n", type, msg_id);
    fflush(stdout);
  }
}
