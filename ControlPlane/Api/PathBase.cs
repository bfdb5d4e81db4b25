namespace ShardConsole.ControlPlane.Api;

/// <summary>Serves everything below a path such as /console, whether or not the reverse proxy strips that path.</summary>
internal static class PathBase
{
    /// <summary>Goes before everything that reads the request's path. Requests without the prefix work too, as nodes send them.</summary>
    public static void Use(IApplicationBuilder app, string pathBase)
    {
        var prefix = new PathString(pathBase.TrimEnd('/'));
        if (!prefix.HasValue)
        {
            return;
        }

        app.Use((http, next) =>
        {
            if (http.Request.Path.StartsWithSegments(prefix, out var rest))
            {
                http.Request.Path = rest.HasValue ? rest : "/";
            }

            http.Request.PathBase = prefix;

            // Endpoints name the resources that they create by their route.
            http.Response.OnStarting(() =>
            {
                if (http.Response is { StatusCode: StatusCodes.Status201Created or StatusCodes.Status202Accepted } response
                    && response.Headers.Location is [['/', ..] route])
                {
                    response.Headers.Location = prefix.Value + route;
                }

                return Task.CompletedTask;
            });
            return next(http);
        });
    }
}
