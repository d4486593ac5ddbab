// Sends two requests to each URL with Java's default client, which asks for HTTP/2 in an Upgrade header, and prints each status.

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

class Twice {
  public static void main(String[] urls) throws Exception {
    HttpClient client = HttpClient.newHttpClient();
    for (String url : urls) {
      HttpRequest request = HttpRequest.newBuilder(URI.create(url)).timeout(Duration.ofSeconds(300)).build();
      for (int count = 0; count < 2; count++) {
        System.out.println(client.send(request, HttpResponse.BodyHandlers.ofString()).statusCode());
      }
    }
  }
}
