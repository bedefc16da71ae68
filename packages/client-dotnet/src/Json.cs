using System.IO;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>JSON without <c>JsonConvert.DefaultSettings</c>, which belong to the application.</summary>
    internal static class Json
    {
        internal static JObject From(object fields)
        {
            return JObject.FromObject(fields, new JsonSerializer());
        }

        /// <summary>Text that looks like a date stays text.</summary>
        internal static JObject Parse(string text)
        {
            using (var reader = new JsonTextReader(new StringReader(text)) { DateParseHandling = DateParseHandling.None })
            {
                return JObject.Load(reader);
            }
        }
    }
}
