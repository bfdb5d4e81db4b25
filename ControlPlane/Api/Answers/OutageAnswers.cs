using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Api.Answers;

/// <summary>Responds with 503 while PostgreSQL is unavailable, without details, and with 507 to a form that meets a full disk.</summary>
internal static class OutageAnswers
{
    private const string RetrySeconds = "5";
    private const string Detail =
        $"{DatabaseWatch.Unavailable} No move starts until it is back. Clients of the cluster are not affected.";

    private const string Page = $"""
        <!DOCTYPE html>
        <html lang="en">
        <head>
        <meta charset="utf-8"><meta name="viewport" content="width=device-width"><meta name="color-scheme" content="light dark">
        <title>Database unavailable</title>
        </head>
        <body style="font-family: system-ui, sans-serif; max-width: 40rem; margin: 15vh auto; padding: 0 1rem">
        <main><h1>Database unavailable</h1><p>{Detail}</p><p>This page reloads every {RetrySeconds} seconds.</p></main>
        </body>
        </html>
        """;

    /// <summary>Goes before authentication, which reads the database.</summary>
    public static void Use(IApplicationBuilder app)
    {
        if (app.ApplicationServices.GetService<DatabaseWatch>() is { } watch)
        {
            app.Use((context, next) => AnswerAsync(context, next, watch));
        }

        app.UseWhen(context => !context.Request.Path.StartsWithSegments("/api"), pages => pages.Use(AnswerFullDiskAsync));
    }

    // Signing in stores a session.
    private static async Task AnswerFullDiskAsync(HttpContext context, RequestDelegate next)
    {
        try
        {
            await next(context);
        }
        catch (Exception e) when (!context.Response.HasStarted && StorageFault.Explain(e) is { } cause)
        {
            context.Response.Clear();
            await Results.Text(cause, statusCode: StatusCodes.Status507InsufficientStorage).ExecuteAsync(context);
        }
    }

    private static async Task AnswerAsync(HttpContext context, RequestDelegate next, DatabaseWatch watch)
    {
        var (request, response) = (context.Request, context.Response);
        var isApi = request.Path.StartsWithSegments("/api");
        var isPage = !isApi && request.Headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase)
            && request.Path.Value is not (AdminRoutes.Live or AdminRoutes.Health or AdminRoutes.Metrics);

        // 503 promises that a retry is safe. A change that fails halfway may have been applied, so it stays an internal error.
        var isRepeatable = HttpMethods.IsGet(request.Method) || !isApi;
        try
        {
            if (watch.Outage is null || !(isApi || isPage))
            {
                await next(context);
                return;
            }
        }
        catch (Exception e) when (isRepeatable && !response.HasStarted && watch.Explains(e))
        {
            // The watch logs the outage once.
        }

        (response.Headers.RetryAfter, response.Headers.CacheControl) = (RetrySeconds, "no-store");
        if (isPage)
        {
            response.Headers["Refresh"] = RetrySeconds;
        }

        var answer = isPage ? Results.Text(Page, "text/html; charset=utf-8", statusCode: StatusCodes.Status503ServiceUnavailable)
            : Refusals.Problem(StatusCodes.Status503ServiceUnavailable, "database-unavailable", Detail);
        await answer.ExecuteAsync(context);
    }
}
