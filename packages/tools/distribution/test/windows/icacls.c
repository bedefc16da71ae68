/* A stand-in for icacls.exe, because Wine's does nothing. It notes each call in C:\access.txt, after the size of its file. */
#include <stdio.h>
#include <sys/stat.h>

int main(int count, char **arguments) {
  struct stat file;
  if (count < 2 || stat(arguments[1], &file) != 0) return 2;
  FILE *calls = fopen("C:\\access.txt", "a");
  if (calls == NULL) return 1;
  fprintf(calls, "%ld", (long)file.st_size);
  for (int at = 1; at < count; at++) fprintf(calls, " %s", arguments[at]);
  fputs("\n", calls);
  return fclose(calls) != 0;
}
