// Sends requests with the defaults of .NET's HttpClient: see real-clients.test.ts.
using System;
using System.Net.Http;

using var client = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false });
foreach (var line in args)
{
    var words = line.Split(' ');
    var request = new HttpRequestMessage(new HttpMethod(words[0]), words[1]);
    request.Headers.Add("tenant_id", "01");
    if (words[2] != "0") request.Content = new StringContent(new string('x', int.Parse(words[2])));
    if (words[3] == "chunked") request.Headers.TransferEncodingChunked = true;
    if (words[3] == "expect") request.Headers.ExpectContinue = true;
    using var answer = await client.SendAsync(request);
    var own = answer.Headers.TryGetValues("x-own", out var values) ? string.Join(",", values) : "";
    var body = Convert.ToBase64String(await answer.Content.ReadAsByteArrayAsync());
    Console.WriteLine($"{(int)answer.StatusCode} {own} {body}");
}
